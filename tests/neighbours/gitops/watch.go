package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	lua "github.com/yuin/gopher-lua"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	kubewatch "k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/yaml"
)

var quorateAPI = schema.GroupVersion{Group: "quorate.dev", Version: "v1alpha1"}

// watch prints "ready", and then "KIND/NAME KSTATUS ARGO PHASE" for every version of every object of Quorate's kinds.
func watch(cluster *rest.Config, namespace, configMap string) error {
	script, err := readHealthScript(configMap)
	if err != nil {
		return err
	}
	kinds, err := discovery.NewDiscoveryClientForConfigOrDie(cluster).ServerResourcesForGroupVersion(quorateAPI.String())
	if err != nil {
		return err
	}
	objects := dynamic.NewForConfigOrDie(cluster)
	events := make(chan kubewatch.Event)
	for _, kind := range kinds.APIResources {
		if strings.Contains(kind.Name, "/") {
			continue
		}
		stream, err := objects.Resource(quorateAPI.WithResource(kind.Name)).Namespace(namespace).
			Watch(context.Background(), metav1.ListOptions{})
		if err != nil {
			return err
		}
		go func() {
			for event := range stream.ResultChan() {
				events <- event
			}
			events <- kubewatch.Event{}
		}()
	}
	fmt.Println("ready")
	for {
		event := <-events
		object, isObject := event.Object.(*unstructured.Unstructured)
		if !isObject {
			return fmt.Errorf("a watch has ended: %v", event.Object)
		}
		name := object.GetKind() + "/" + object.GetName()
		if event.Type == kubewatch.Deleted {
			fmt.Println(name, "NotFound Missing")
			continue
		}
		result, kstatusErr := status.Compute(object)
		health, luaErr := runHealthScript(script, object)
		if err := errors.Join(kstatusErr, luaErr); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		phase, _, _ := unstructured.NestedString(object.Object, "status", "phase")
		fmt.Println(name, result.Status, health, phase)
	}
}

func readHealthScript(file string) (string, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	var configMap struct{ Data map[string]string }
	var customizations map[string]map[string]string
	if err := yaml.Unmarshal(text, &configMap); err != nil {
		return "", err
	}
	err = yaml.Unmarshal([]byte(configMap.Data["resource.customizations"]), &customizations)
	return customizations["quorate.dev/*"]["health.lua"], err
}

// runHealthScript uses Argo CD's interpreter, and like Argo CD gives the script no string library.
func runHealthScript(script string, object *unstructured.Unstructured) (string, error) {
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer state.Close()
	for name, open := range map[string]lua.LGFunction{lua.BaseLibName: lua.OpenBase, lua.TabLibName: lua.OpenTable} {
		if err := state.CallByParam(lua.P{Fn: state.NewFunction(open), Protect: true}, lua.LString(name)); err != nil {
			return "", err
		}
	}
	state.SetGlobal("obj", toLua(state, object.Object))
	if err := state.DoString(script); err != nil {
		return "", err
	}
	result, isTable := state.Get(-1).(*lua.LTable)
	if !isTable {
		return "", errors.New("the health script has returned no table")
	}
	return result.RawGetString("status").String(), nil
}

func toLua(state *lua.LState, value any) lua.LValue {
	switch value := value.(type) {
	case bool:
		return lua.LBool(value)
	case int64:
		return lua.LNumber(value)
	case float64:
		return lua.LNumber(value)
	case string:
		return lua.LString(value)
	case []any:
		table := state.NewTable()
		for _, item := range value {
			table.Append(toLua(state, item))
		}
		return table
	case map[string]any:
		table := state.NewTable()
		for key, item := range value {
			table.RawSetString(key, toLua(state, item))
		}
		return table
	}
	return lua.LNil
}
